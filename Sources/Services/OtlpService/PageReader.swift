import Telemetry

/// Reads what a `MetricsPage` has written, so that a collector gets exactly what Prometheus would.
struct PageReader {
    /// One line with a value.
    struct Sample {
        var labels: [(name: String, value: String)] = []
        var value: String = ""
    }

    /// The metric of the next samples.
    private(set) var name: String = ""
    private(set) var help: String = ""
    private(set) var kind: Metric.Kind = .gauge
    private let bytes: [UInt8]
    private var position: Int = 0

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// Moves to a metric that has samples left; false at the end of the page.
    mutating func findSamples() -> Bool {
        while skip("# HELP ") {
            name = text(before: " ")
            help = text(before: "\n")
            _ = skip("# TYPE \(name) ")
            kind = Metric.Kind(rawValue: text(before: "\n")) ?? .gauge
        }
        return position < bytes.count
    }

    /// The next sample of the metric; nil after its last.
    mutating func sample() -> Sample? {
        guard position < bytes.count, bytes[position] != UInt8(ascii: "#") else { return nil }
        while bytes[position] != UInt8(ascii: "{"), bytes[position] != UInt8(ascii: " ") {
            position += 1
        }
        var sample = Sample()
        while skip("{") || skip(",") {
            let name = text(before: "=")
            _ = skip("\"")
            sample.labels.append((name, text(before: "\"")))
        }
        _ = text(before: " ")
        sample.value = text(before: "\n")
        return sample
    }

    private mutating func skip(_ text: String) -> Bool {
        guard bytes[position...].starts(with: text.utf8) else { return false }
        position += text.utf8.count
        return true
    }

    /// Reads a text with its escapes, and the character that ends it.
    private mutating func text(before end: Unicode.Scalar) -> String {
        var text: [UInt8] = []
        while bytes[position] != UInt8(ascii: end) {
            let isEscaped = bytes[position] == UInt8(ascii: "\\")
            if isEscaped { position += 1 }
            text.append(
                isEscaped && bytes[position] == UInt8(ascii: "n")
                    ? UInt8(ascii: "\n") : bytes[position])
            position += 1
        }
        position += 1
        return String(decoding: text, as: UTF8.self)
    }
}
