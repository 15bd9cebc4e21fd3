import Encoding
import Fields
import KafkaProtocol

/// A family of key encodings, such as plain JSON or the schema registry's wire format.
///
/// A consumer can read every encoding of one family, so a repair never converts a key to another family.
enum KeyFamily {
    case bytes, json, connect, framed, framedByHeader

    init(of form: KeyForm) {
        self =
            if !form.frame.isEmpty {
                form.isInHeader ? .framedByHeader : .framed
            } else if form.isJSON {
                form.connect == nil ? .json : .connect
            } else {
                .bytes
            }
    }
}

/// The canonical encoding and partitioner of a key family: the encoding of its newest key, and the hash that partitions it.
struct CanonicalKeyForm {
    let form: KeyForm?
    let partitioner: KeyPartitioner
    /// Nil if the keys are only bytes.
    private let writer: KeyWriter?

    /// Returns nil if the topic declares no partitioner, and none can be inferred from the keys in the newest encoding.
    init?(of forms: KeyForms, declared: KeyPartitioner?, _ schemas: KeySchemas) throws {
        guard let use = forms.newest,
            let partitioner = declared ?? forms.certainPartitioner(of: use)
        else { return nil }
        self.partitioner = partitioner
        form = use.form
        writer = try use.form.flatMap { try schemas.writer(of: $0, escapesText: use.escapesText) }
    }

    /// Re-encodes a key in the canonical encoding; nil if that encoding cannot represent the key.
    func encoding(of key: SerializedKey, by keys: TopicKeys) throws -> SerializedKey? {
        guard let writer else { return nil }
        let identity: [UInt8] = try keys.identity(of: key.bytes, header: key.header) ?? key.bytes
        let text: [UInt8] = Array(identity[(identity.firstIndex(of: 0).map { $0 + 1 } ?? 0)...])
        let plain: JSON = .string(String(decoding: identity, as: UTF8.self))
        let row: [UInt8] = try keys.rowKey(of: key.bytes, header: key.header)
        for case let value? in [try? JSON.read(text, numbers: .exact), plain] {
            guard let new = try? writer.spell(value) else { continue }
            if try keys.rowKey(of: new.bytes, header: new.header) == row { return new }
        }
        return nil
    }
}
