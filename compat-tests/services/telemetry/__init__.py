"""What a collector gets by OTLP: the metrics of the broker, and those of its clients."""
