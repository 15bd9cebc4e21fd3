import Encoding
import RecordText
import SchemaFormats
import Syscalls

/// Turns the JSON in lines into records with schemas.
struct RecordEncoder {
    let key: PartEncoder
    let value: PartEncoder

    /// Fetches the schemas that the options name.
    ///
    /// With `forRecords`, each line can name its own schemas, so the topic's latest ones are not fetched in advance.
    func prepare(forRecords: Bool) throws {
        for encoder in [key, value] where !forRecords || encoder.choice?.namesSchema == true {
            try encoder.prepare()
        }
    }

    /// Encodes the key and the value of a line, which are JSON texts, as far as the options ask for it.
    func encode(_ record: inout ProducedRecord) throws {
        for encoder in [key, value] where encoder.choice != nil {
            guard let text = record[encoder.part] else { continue }
            let json = try Self.read(text, as: encoder.part)
            let bytes = try encoder.encode(json, printed: nil, headers: &record.headers)
            record[encoder.part] = bytes
        }
    }

    /// The record of a line as `strom consume --decode --json` has printed it; nil for any other line.
    ///
    /// A key or value without a `keySchema` or `valueSchema` field had no schema, and is not encoded.
    func record(printed line: [UInt8]) throws -> ProducedRecord? {
        guard let json = try? JSON.read(line, numbers: .exact) else { return nil }
        let encoders = [key, value].filter { json[$0.part.schemaField]?.members != nil }
        guard var record = ProducedRecord(printed: Self.rest(of: json, without: encoders)) else {
            return nil
        }
        try encode(json, by: encoders, into: &record)
        return record
    }

    /// Reads a line in the format of `strom consume --decode --json`, from which fields may be missing.
    ///
    /// If the line has no `keySchema` or `valueSchema` field, the options decide whether that part is encoded.
    /// `read` takes the rest of the line.
    func record(edited json: JSON, read: (JSON) throws -> ProducedRecord) throws -> ProducedRecord {
        let encoders = [key, value].filter { encoder in
            guard let content = json[encoder.part.rawValue],
                json[encoder.part.rawValue + "Encoding"]?.string != PartEncoding.base64.rawValue
            else { return false }
            if let schema = json[encoder.part.schemaField] { return schema != .null }
            if case .null = content { return false }
            return encoder.choice != nil
        }
        var record = try read(Self.rest(of: json, without: encoders))
        try encode(json, by: encoders, into: &record)
        return record
    }

    private func encode(
        _ line: JSON, by encoders: [PartEncoder], into record: inout ProducedRecord
    ) throws {
        for encoder in encoders {
            let part = encoder.part
            let field = encoder.part.schemaField
            let printed = line[field].flatMap { SchemaFrame($0) }
            guard printed != nil || line[field] == nil else {
                throw Failure(
                    "the field \(field) is not as `strom consume --decode --json` prints it")
            }
            guard record[part] == nil, let content = line[part.rawValue] else {
                throw Failure("the field \(part.rawValue)64 has bytes, which need no schema")
            }
            let bytes = try encoder.encode(content, printed: printed, headers: &record.headers)
            record[part] = bytes
        }
    }

    /// The line without the fields for schemas, and with null for the parts that are to be encoded.
    private static func rest(of line: JSON, without encoders: [PartEncoder]) -> JSON {
        guard var members = line.members else { return line }
        members.removeAll { name, _ in RecordPart.allCases.contains { $0.schemaField == name } }
        members.removeAll { name, _ in encoders.contains { $0.part.rawValue + "Encoding" == name } }
        for index in members.indices
        where encoders.contains(where: { $0.part.rawValue == members[index].0 }) {
            members[index].1 = .null
        }
        return .object(members)
    }

    private static func read(_ text: [UInt8], as part: RecordPart) throws(Failure) -> JSON {
        guard !text.isEmpty else {
            throw Failure(
                "the \(part.rawValue) is empty",
                advice: part == .key ? nil : "--empty-is-null writes a tombstone for it.")
        }
        do throws(JSON.SyntaxError) {
            return try JSON.read(text, numbers: .exact)
        } catch {
            throw Failure(
                "the \(part.rawValue) is not valid JSON at its column \(error.column)",
                advice: "A record takes one line, as `jq -c` prints it. Text needs quotation marks."
            )
        }
    }
}
