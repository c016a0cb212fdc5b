"""Commands that look after the servers: backups, passwords, certificates, RabbitMQ's objects and nodes."""
