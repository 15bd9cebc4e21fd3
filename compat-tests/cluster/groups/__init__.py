"""Groups of consumers and of Kafka Streams, whose members come and go."""
