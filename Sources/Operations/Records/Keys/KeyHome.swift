import Encoding
import Fields
import KafkaProtocol
import SchemaCore

/// A way to serialize keys.
///
/// Consumers can read all forms of one family, so a repair never takes a key out of its own.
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

/// Where producers now send the keys of one family: the form of its newest key, and the hash that is known to place that.
struct KeyHome {
    let form: KeyForm?
    let partitioner: KeyPartitioner
    /// Nil if the keys are only bytes.
    private let writer: KeyWriter?

    /// Nil if no hash is declared, and none explains the keys of the newest form.
    init?(of forms: KeyForms, declared: KeyPartitioner?, _ schemas: KeySchemas) throws {
        guard let use = forms.newest,
            let partitioner = declared ?? forms.certainPartitioner(of: use)
        else { return nil }
        self.partitioner = partitioner
        form = use.form
        writer = try use.form.flatMap { try schemas.writer(of: $0, escapesText: use.escapesText) }
    }

    /// Returns a key in this form; nil if that cannot hold it.
    func spelling(of key: SpelledKey, by keys: TopicKeys) throws -> SpelledKey? {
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
