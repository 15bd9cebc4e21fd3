import Protobuf
import Syscalls
import Telemetry

/// Turns the broker's page of metrics into requests of OTLP; the numbers are those of fields in its `metrics.proto`.
struct PageTranslation: Sendable {
    private var resource: [UInt8] = []
    private var scope: [UInt8] = []
    private let start: Timestamp

    private static let cumulative: Int = 2

    init(_ attributes: [String: String], version: String, since start: Timestamp) {
        self.start = start
        resource.put(1, attributes: attributes)
        scope.put(1, text: "strom")
        scope.put(2, text: version)
    }

    /// The next request, which ends with the point that brings it to so many bytes; nil at the end of the page.
    func request(from page: inout PageReader, at now: Timestamp, upTo maxBytes: Int) -> [UInt8]? {
        guard page.findSamples() else { return nil }
        var request: [UInt8] = []
        let resourceMetrics = request.begin(1, .bytes)
        request.put(1, bytes: resource)
        let scopeMetrics = request.begin(2, .bytes)
        request.put(1, bytes: scope)
        repeat {
            request.put(2, bytes: metric(from: &page, at: now, upTo: maxBytes - request.count))
        } while request.count < maxBytes && page.findSamples()
        request.end(2, .bytes, from: scopeMetrics)
        request.end(1, .bytes, from: resourceMetrics)
        return request
    }

    private func metric(from page: inout PageReader, at now: Timestamp, upTo maxBytes: Int)
        -> [UInt8]
    {
        let kind = page.kind
        var data: [UInt8] = []
        while data.isEmpty || data.count < maxBytes, let sample = page.sample() {
            var point = kind == .histogram ? Self.histogram(sample, &page) : Self.number(sample)
            if kind != .gauge {
                point.put(2, bits: UInt64(clamping: start.rawValue) &* 1_000_000, as: .fixed64)
            }
            point.put(3, bits: UInt64(clamping: now.rawValue) &* 1_000_000, as: .fixed64)
            data.put(1, bytes: point)
        }
        if kind != .gauge { data.put(2, integer: Self.cumulative) }
        if kind == .counter { data.put(3, integer: 1) }  // is_monotonic
        var metric: [UInt8] = []
        metric.put(1, text: page.name)
        metric.put(2, text: page.help)
        for (word, unit) in [("_seconds", "s"), ("_bytes", "By")]
        where page.name.hasSuffix(word) || page.name.hasSuffix(word + "_total") {
            metric.put(3, text: unit)
        }
        metric.put(kind == .gauge ? 5 : kind == .counter ? 7 : 9, bytes: data)
        return metric
    }

    /// A NumberDataPoint without its times.
    private static func number(_ sample: PageReader.Sample) -> [UInt8] {
        var point: [UInt8] = []
        for (name, value) in sample.labels { point.put(7, attribute: name, value) }
        if let whole = Int64(sample.value) {
            point.put(6, bits: UInt64(bitPattern: whole), as: .fixed64)
        } else {
            point.put(4, bits: double(sample.value), as: .fixed64)
        }
        return point
    }

    /// A HistogramDataPoint without its times, from the lines of the buckets, the sum and the count.
    private static func histogram(_ first: PageReader.Sample, _ page: inout PageReader) -> [UInt8] {
        var point: [UInt8] = []
        var counts: [UInt8] = []
        var bounds: [UInt8] = []
        for (name, value) in first.labels.dropLast() { point.put(9, attribute: name, value) }
        var line = Optional(first)
        var total = UInt64(0)
        while let bucket = line, let bound = bucket.labels.last, bound.name == "le" {
            let cumulative = UInt64(bucket.value) ?? total
            counts.put(bits: cumulative &- total, as: .fixed64)
            if bound.value != "+Inf" { bounds.put(bits: double(bound.value), as: .fixed64) }
            line = page.sample()
            total = cumulative
        }
        _ = page.sample()
        point.put(4, bits: total, as: .fixed64)
        point.put(5, bits: double(line?.value ?? ""), as: .fixed64)
        point.put(6, bytes: counts)
        point.put(7, bytes: bounds)
        return point
    }

    private static func double(_ text: String) -> UInt64 { (Double(text) ?? .nan).bitPattern }
}

extension [UInt8] {
    /// A KeyValue with a text.
    mutating func put(_ number: Int, attribute name: String, _ value: String) {
        let pair = begin(number, .bytes)
        put(1, text: name)
        let anyValue = begin(2, .bytes)
        put(1, text: value)
        end(2, .bytes, from: anyValue)
        end(number, .bytes, from: pair)
    }

    /// A KeyValue for each entry, in the order of the names.
    mutating func put(_ number: Int, attributes: [String: String]) {
        for name in attributes.keys.sorted() {
            put(number, attribute: name, attributes[name] ?? "")
        }
    }
}
