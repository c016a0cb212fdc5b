"""Stand-ins for RabbitMQ, Redis and a server with TLS."""
