"""What Rabbitry records on a host: the ledgers, the seal, the current run, and the passwords."""
