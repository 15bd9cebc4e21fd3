package import Encoding
package import KafkaClient
package import KafkaProtocol
package import SchemaCore
package import SchemaFormats

/// A record as it is printed.
package struct PrintedRecord {
    package let topic: String
    package let partition: Int32
    package let place: RecordPosition
    package let key: [UInt8]?
    package let value: [UInt8]?
    package let headers: [(name: String, value: [UInt8]?)]
    /// The parts that are printed as JSON in the place of their bytes.
    package var decoded: [RecordPart: DecodedPart] = [:]
    /// The listed fields, as one line of JSON.
    package var fields: String?
    /// How often a share group has handed it out, this time included.
    package var deliveryCount: Int16?

    package init(
        topic: String, partition: Int32, place: RecordPosition, key: [UInt8]?, value: [UInt8]?,
        headers: [(name: String, value: [UInt8]?)]
    ) {
        self.topic = topic
        self.partition = partition
        self.place = place
        self.key = key
        self.value = value
        self.headers = headers
    }

    package init(
        _ record: borrowing Record, at place: RecordPosition, of topic: String, _ partition: Int32
    ) {
        self.topic = topic
        self.partition = partition
        self.place = place
        key = record.key?.array
        value = record.value?.array
        var headers: [(name: String, value: [UInt8]?)] = []
        record.forEachHeader { header in
            headers.append(
                (String(decoding: header.name.array, as: UTF8.self), header.value?.array))
        }
        self.headers = headers
    }

    /// The bytes that the broker has.
    package func stored(_ part: RecordPart) -> [UInt8]? { part == .key ? key : value }

    /// The value of the header that names the schema of a part.
    package func header(for part: RecordPart) -> [UInt8]? {
        headers.last { $0.name == part.header }?.value
    }

    /// The bytes that are printed.
    package func shown(_ part: RecordPart) -> [UInt8]? {
        decoded[part].map { Array($0.text.utf8) } ?? stored(part)
    }

    /// Appends the record as a line of JSON, with `further` members at its end.
    ///
    /// A key or value that is not UTF-8 is printed in base64, as `key64` or `value64`. ``ProducedRecord`` reads it again.
    package func write(to line: inout JSONWriter, adding further: [(String, JSON)] = []) {
        line.write(text: topic, after: #"{"topic":"#)
        line.write(literal: #","partition":"#)
        line.write(integer: Int64(partition))
        line.write(literal: #","offset":"#)
        line.write(integer: place.offset.rawValue)
        line.write(literal: #","timestamp":"#)
        line.write(integer: place.timestamp)
        write(.key, key, after: #","key"#, to: &line)
        write(.value, value, after: #","value"#, to: &line)
        line.write(literal: #","headers":["#)
        for index in headers.indices {
            line.write(text: headers[index].name, after: index == 0 ? #"{"name":"# : #",{"name":"#)
            line.write(headers[index].value, after: #","value"#)
            line.write("}")
        }
        line.write("]")
        if let deliveryCount { line.write(members: [("deliveryCount", JSON(deliveryCount))]) }
        line.write(members: further)
        line.write(literal: "}\n")
    }

    /// The same line as bytes.
    package func jsonLine(adding further: [(String, JSON)] = []) -> [UInt8] {
        var line: JSONWriter = JSONWriter()
        write(to: &line, adding: further)
        return line.bytes.array
    }

    private func write(
        _ part: RecordPart, _ bytes: [UInt8]?, after name: StaticString, to line: inout JSONWriter
    ) {
        guard !decoded.isEmpty, let shown = decoded[part] else {
            return line.write(bytes, after: name)
        }
        line.write(members: shown.members(for: part))
    }
}

extension JSONWriter {
    @inline(always) fileprivate mutating func write(literal: StaticString) {
        write(
            verbatim: unsafe UnsafeRawBufferPointer(
                start: literal.utf8Start, count: literal.utf8CodeUnitCount
            ).bytes)
    }

    fileprivate mutating func write(text: String, after name: StaticString) {
        write(literal: name)
        var text: String = text
        text.withUTF8 { _ = try? write(utf8: unsafe UnsafeRawBufferPointer($0).bytes) }
    }

    /// Appends a member whose `name` still lacks its closing quotation mark.
    fileprivate mutating func write(_ bytes: [UInt8]?, after name: StaticString) {
        write(literal: name)
        guard let bytes else { return write(literal: #"":null"#) }
        let start: Int = count
        write(literal: #"":"#)
        do { try write(utf8: unsafe bytes.span.bytes) } catch {
            truncate(to: start)
            write(literal: #"64":"#)
            write(base64: unsafe bytes.span.bytes)
        }
    }

    fileprivate mutating func write(members: [(String, JSON)]) {
        for (name, value) in members {
            write(text: name, after: ",")
            write(":")
            write(value: value)
        }
    }
}
