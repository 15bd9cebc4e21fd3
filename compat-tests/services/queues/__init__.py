"""Share groups with real clients, through failures, and with the settings that Kafka 4.2 lacks."""
