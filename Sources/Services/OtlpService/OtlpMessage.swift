import Protobuf

/// The messages of OTLP's `metrics.proto` below a ResourceMetrics, as far as clients' metrics are passed on.
enum OtlpMessage {
    case resource, scopeMetrics, scope, metric
    case gauge, sum, histogram, exponentialHistogram, summary
    case numberPoint, histogramPoint, exponentialPoint, summaryPoint, buckets, quantile
    case attribute, value, values, attributes

    /// The type of a field.
    enum Field {
        case number(WireType)
        /// Repeated numbers, packed or not.
        case numbers(WireType)
        case text, bytes
        case message(OtlpMessage)
    }

    /// Returns the type of a field, or nil if it is left out: an exemplar, or one of another version of OTLP.
    func field(_ number: Int) -> Field? {
        switch (self, number) {
        case (.resource, 1), (.scope, 3), (.numberPoint, 7), (.histogramPoint, 9),
            (.exponentialPoint, 1), (.summaryPoint, 7), (.attributes, 1):
            .message(.attribute)
        case (.scopeMetrics, 1): .message(.scope)
        case (.scopeMetrics, 2): .message(.metric)
        case (.metric, 5): .message(.gauge)
        case (.metric, 7): .message(.sum)
        case (.metric, 9): .message(.histogram)
        case (.metric, 10): .message(.exponentialHistogram)
        case (.metric, 11): .message(.summary)
        case (.gauge, 1), (.sum, 1): .message(.numberPoint)
        case (.histogram, 1): .message(.histogramPoint)
        case (.exponentialHistogram, 1): .message(.exponentialPoint)
        case (.summary, 1): .message(.summaryPoint)
        case (.exponentialPoint, 8...9): .message(.buckets)
        case (.summaryPoint, 6): .message(.quantile)
        case (.attribute, 2), (.values, 1): .message(.value)
        case (.value, 5): .message(.values)
        case (.value, 6): .message(.attributes)
        case (.scope, 1...2), (.metric, 1...3), (.attribute, 1), (.value, 1): .text
        case (.value, 7): .bytes
        case (.sum, 2...3), (.histogram, 2), (.exponentialHistogram, 2), (.numberPoint, 8),
            (.histogramPoint, 10),
            (.exponentialPoint, 6), (.exponentialPoint, 10), (.summaryPoint, 8), (.buckets, 1),
            (.value, 2...3):
            .number(.varint)
        case (.numberPoint, 2...4), (.numberPoint, 6), (.histogramPoint, 2...5),
            (.histogramPoint, 11...12),
            (.exponentialPoint, 2...5), (.exponentialPoint, 7), (.exponentialPoint, 12...14),
            (.summaryPoint, 2...5), (.quantile, 1...2), (.value, 4):
            .number(.fixed64)
        case (.histogramPoint, 6...7): .numbers(.fixed64)
        case (.buckets, 2): .numbers(.varint)
        default: nil
        }
    }
}
