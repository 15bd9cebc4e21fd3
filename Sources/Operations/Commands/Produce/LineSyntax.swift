import Encoding
import KafkaClient
import KafkaProtocol
import UserInput

/// How a line is divided into headers, key and value.
struct LineSyntax: Equatable {
    /// Whether there is a key before the value.
    var hasKey = false
    var keySeparator = Array("\t".utf8)
    /// Whether lines begin with headers, as `name:value,name:value`.
    var hasHeaders = false
    var headersDelimiter = Array("\t".utf8)
    var headersSeparator = Array(",".utf8)
    var headerKeySeparator = Array(":".utf8)
    /// Whether a line without a separator is an error, as for Kafka's console producer.
    var isStrict = false
    /// A key, a value or a header with this text is null.
    var nullMarker: [UInt8]?
    var emptyIsNull = false

    /// The parts of a line; keys and values are ranges of it.
    struct Parts: Equatable {
        var key: Range<Int>?
        var value: Range<Int>?
        var headers: [Header] = []
    }

    struct Header: Equatable {
        let name: String
        let value: [UInt8]?
    }

    /// Sets a reader property of Kafka's console producer, such as `parse.key`.
    mutating func set(_ name: String, _ value: String) throws(InputError) {
        let bytes = Escapes.bytes(of: value)
        let isTrue = value.lowercased() == "true"
        switch name {
        case "parse.key": hasKey = isTrue
        case "key.separator": keySeparator = bytes
        case "parse.headers": hasHeaders = isTrue
        case "headers.delimiter": headersDelimiter = bytes
        case "headers.separator": headersSeparator = bytes
        case "headers.key.separator": headerKeySeparator = bytes
        case "ignore.error": isStrict = !isTrue
        case "null.marker": nullMarker = bytes
        default: throw InputError("unknown property \(name)")
        }
    }

    /// Divides a line.
    ///
    /// - Throws: what is missing, if the syntax is strict.
    func parts(of line: RawSpan) throws(InputError) -> Parts {
        var parts = Parts()
        var start = 0
        if hasHeaders, let end = try end(of: headersDelimiter, in: line, from: 0, "headers") {
            parts.headers = try headers(line.extracting(0..<end).array)
            start = end + headersDelimiter.count
        }
        if hasKey, let end = try end(of: keySeparator, in: line, from: start, "key") {
            parts.key = isNull(line.extracting(start..<end)) ? nil : start..<end
            start = end + keySeparator.count
        }
        let value = line.extracting(start..<line.byteCount)
        let isNull = isNull(value) || (emptyIsNull && value.isEmpty)
        parts.value = isNull ? nil : start..<line.byteCount
        return parts
    }

    private func isNull(_ bytes: RawSpan) -> Bool {
        guard let nullMarker, nullMarker.count == bytes.byteCount else { return false }
        return bytes.array == nullMarker
    }

    /// Where the separator begins; nil if it is not there and need not be.
    private func end(
        of separator: [UInt8], in line: RawSpan, from start: Int, _ part: String
    ) throws(InputError) -> Int? {
        if let place = line.firstPlace(of: separator, from: start) { return place }
        guard isStrict else { return nil }
        throw InputError("no separator after the \(part)")
    }

    private func headers(_ text: [UInt8]) throws(InputError) -> [Header] {
        guard text != nullMarker else { return [] }
        var headers: [Header] = []
        for pair in text.split(at: headersSeparator) {
            let parts = pair.split(at: headerKeySeparator, atMost: 1)
            guard parts.count == 2 || !isStrict else {
                throw InputError("no separator between the name and the value of a header")
            }
            guard let name = String(validating: parts[0], as: UTF8.self) else {
                throw InputError("the name of a header is not UTF-8")
            }
            let value = parts.count == 2 && parts[1] != nullMarker ? parts[1] : nil
            headers.append(Header(name: name, value: value))
        }
        return headers
    }
}

extension RawSpan {
    /// The index of the first occurrence of `wanted` from `start` on; nil if there is none or `wanted` is empty.
    func firstPlace(of wanted: [UInt8], from start: Int) -> Int? {
        guard let first = wanted.first else { return nil }
        var place: Int = index(of: Unicode.Scalar(first), from: start)
        while place + wanted.count <= byteCount {
            if extracting(place..<place + wanted.count).equals(wanted) { return place }
            place = index(of: Unicode.Scalar(first), from: place + 1)
        }
        return nil
    }
}

extension [UInt8] {
    /// The pieces between the separators.
    fileprivate func split(at separator: [UInt8], atMost splits: Int = .max) -> [[UInt8]] {
        var pieces: [[UInt8]] = []
        var start = 0
        while pieces.count < splits,
            let place = unsafe span.bytes.firstPlace(of: separator, from: start)
        {
            pieces.append(Array(self[start..<place]))
            start = place + separator.count
        }
        return pieces + [Array(self[start...])]
    }
}
