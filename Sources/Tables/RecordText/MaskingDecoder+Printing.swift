import Encoding
import Fields
import Filtering
import KafkaClient
import KafkaProtocol

extension MaskingDecoder {
    /// Gives a record of the command line its listed fields, or else its decoded parts.
    package func decode(_ record: inout PrintedRecord) throws {
        guard
            options.fields != nil || options.keyFormat != nil || !options.schemas.isEmpty
                || !options.groupParts.isEmpty
        else {
            return
        }
        for decoder in [key, value] {
            record.decoded[decoder.part] = try decoded(decoder, of: record)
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

    private func decoded(_ decoder: MaskingPartDecoder, of record: PrintedRecord) throws
        -> DecodedPart?
    {
        let bytes = record.stored(decoder.part) ?? []
        let header = record.header(for: decoder.part)
        let named = header ?? []
        let key = record.key ?? []
        decoder.note(key: unsafe key.span.bytes)
        try decoder.read(
            record.stored(decoder.part) == nil ? nil : unsafe bytes.span.bytes,
            needsText: options.fields == nil
        ) {
            try $0.read($1, header: header == nil ? nil : unsafe named.span.bytes)
        }
        guard
            let source = decoder.format.map(DecodedPart.Source.format)
                ?? decoder.frame.map(DecodedPart.Source.schema)
                ?? (decoder.isPrinted ? .group : nil)
        else { return nil }
        return DecodedPart(
            json: decoder.withText(of: unsafe bytes.span.bytes) { $0.string }, source: source)
    }
}
