import Configuration
import Encoding
import Fields
import Filtering
import KafkaClient
import KafkaProtocol
import SchemaFormats

extension RecordLens {
    /// Gives a record of the command line its listed fields, or else its decoded parts.
    package func decode(_ record: inout PrintedRecord) throws {
        guard
            options.fields != nil || options.keyFormat != nil || !options.schemas.isEmpty
                || !options.groupParts.isEmpty
        else {
            return
        }
        for lens in [key, value] {
            record.decoded[lens.part] = try decoded(lens, of: record)
        }
        guard let list = options.fields else { return }
        headers.removeAll()
        for header in record.headers {
            let name = Array(header.name.utf8)
            let value = header.value ?? []
            unsafe headers.append(
                name: name.span.bytes, value: header.value == nil ? nil : value.span.bytes)
        }
        let key = record.key ?? []
        let value = record.value ?? []
        let text = try unsafe fields(
            list, (record.partition, record.place.offset.rawValue, record.place.timestamp),
            key: record.key == nil ? nil : key.span.bytes,
            value: record.value == nil ? nil : value.span.bytes,
            limit: 1 << 40
        ).json.text
        // Writing it again escapes what a terminal must not get.
        record.fields = (try? JSON.read(Array(text.utf8), numbers: .exact))?.text ?? text
    }

    private func decoded(_ lens: PartLens, of record: PrintedRecord) throws -> DecodedPart? {
        let bytes = record.stored(lens.part) ?? []
        let header = record.header(for: lens.part)
        let named = header ?? []
        let key = record.key ?? []
        lens.note(key: unsafe key.span.bytes)
        try lens.read(
            record.stored(lens.part) == nil ? nil : unsafe bytes.span.bytes,
            needsText: options.fields == nil
        ) {
            try $0.read($1, header: header == nil ? nil : unsafe named.span.bytes)
        }
        guard
            let source = lens.format.map(DecodedPart.Source.format)
                ?? lens.frame.map(DecodedPart.Source.schema) ?? (lens.isPrinted ? .group : nil)
        else { return nil }
        return DecodedPart(
            json: lens.withText(of: unsafe bytes.span.bytes) { $0.string }, source: source)
    }
}
