import Encoding
import KafkaProtocol
import UserInput

/// The lines that `kcat -J` prints.
enum KcatLine {
    /// The record of such a line, with the fields of `strom consume --json`; nil for any other line.
    static func record(in line: RawSpan) throws(InputError) -> JSON? {
        guard line.firstPlace(of: Array("\"payload\"".utf8), from: 0) != nil else { return nil }
        // kcat copies the bytes of a binary record into the JSON. Each of them is then read as one character.
        let bytes: [UInt8] = line.array
        let isText: Bool = String(validating: bytes, as: UTF8.self) != nil
        let text: [UInt8] =
            isText
            ? bytes : bytes.flatMap { $0 < 0x80 ? [$0] : [0xc0 | $0 >> 6, 0x80 | $0 & 0x3f] }
        // A user's own JSON may have some of these names too.
        guard let json = JSON(reading: text), let payload = json["payload"],
            ["topic", "partition", "offset", "tstype", "ts", "key"].allSatisfy({ json[$0] != nil }),
            json["value"] == nil
        else { return nil }
        if let name = ["key_error", "payload_error"].first(where: { json[$0] != nil }) {
            throw InputError("the field \(name) says that kcat could not decode the record")
        }
        func binary(_ content: JSON) -> [UInt8]? {
            isText
                ? nil : content.string?.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
        }
        func part(_ name: String, _ content: JSON) -> (String, JSON) {
            binary(content).map { (name + "64", .string(Base64.text($0))) } ?? (name, content)
        }
        func header(_ name: JSON, _ value: JSON) -> JSON {
            let name: JSON =
                binary(name).map { .string(String(decoding: $0, as: UTF8.self)) } ?? name
            return .object([("name", name), part("value", value)])
        }
        // kcat lists names and values in turn, and its older versions print an object.
        let list: [JSON] = json["headers"]?.items ?? []
        guard list.count.isMultiple(of: 2) else { throw InputError("a header has no value") }
        let headers: [(JSON, JSON)] =
            json["headers"]?.members?.map { (.string($0), $1) }
            ?? stride(from: 0, to: list.count, by: 2).map { (list[$0], list[$0 + 1]) }
        return .object([
            ("topic", json["topic"] ?? .null), ("partition", json["partition"] ?? .null),
            ("timestamp", json["ts"] ?? .null), part("key", json["key"] ?? .null),
            part("value", payload),
            ("headers", .array(headers.map(header))),
        ])
    }
}
