import Encoding
package import KafkaProtocol
import SchemaFormats

/// Decides which keys of a topic are the same, for lookups, tables and readers of rows.
///
/// It finds the ``KeyIdentity`` of any key; that of a key with a frame begins with the name of its type.
package final class TopicKeys {
    private let supplier: any SchemaSupplier
    private let reader: FieldReader
    private let connect: SchemaRouter = SchemaRouter(
        .key, trust: .topic, readsConnect: true, supplier: nil
    ) {
        $0.converter = KeyConverter($0.schema)
        return nil
    }
    /// That of the last key's schema.
    package private(set) var converter: KeyConverter?
    /// How the last key was encoded.
    package private(set) var form: KeyForm = .bytes
    /// Whether the last key begins with a frame under which no other bytes have its identity or its logical key.
    package private(set) var isExact: Bool = false
    /// The name of the struct in Connect's JSON that a key without a name equals; the first that is met sets it.
    package var firstName: String?

    /// The last identity and the last form in JSON, whose memory the next key takes unless a caller has kept them.
    private var bytes: [UInt8] = []
    private var jsonForm: KeyForm = .bytes

    package init(_ supplier: any SchemaSupplier) {
        self.supplier = supplier
        reader = FieldReader([], of: .key, supplier: supplier)
    }

    /// The name of the last key's struct, which may be empty; nil unless that key is in Connect's JSON.
    package var structName: String? {
        form.frame.isEmpty ? connect.route.map { $0.name ?? "" } : nil
    }

    /// Returns bytes that are equal for the keys of one row, from a key and the identity that was just found for it.
    ///
    /// Indexes store identities without the names of Connect's structs, so these are added here.
    package func rowKey(of key: RawSpan, _ identity: [UInt8]?) -> [UInt8] {
        guard let identity else { return key.array }
        guard let name = structName, !name.isEmpty else { return identity }
        if firstName == nil { firstName = name }
        // No name has this byte, since names are UTF-8.
        return name == firstName ? identity : [0xff] + Array(name.utf8) + [0xff] + identity
    }

    /// Returns bytes that are equal for the keys of one row, from the key of a record.
    package func rowKey(of key: RawSpan, in record: borrowing Record) throws -> [UInt8] {
        rowKey(of: key, try identity(of: key, in: record))
    }

    /// Returns bytes that are equal for the keys of one row, given the value of the header that names the schema.
    package func rowKey(of key: [UInt8], header: [UInt8]?) throws -> [UInt8] {
        let identity: [UInt8]? = try identity(of: key, header: header)
        return unsafe rowKey(of: key.span.bytes, identity)
    }

    /// Tells without decoding that a key ``isExact`` under the last one's frame, unless it is only bytes; it may miss some.
    package func isExactLikeLast(_ key: RawSpan, in record: borrowing Record) -> Bool {
        guard isExact, record.headerCount == 0, reader.router.route?.begins(key) == true else {
            return false
        }
        return !KeyIdentity.mayBePadded(
            key.extracting(droppingFirst: reader.router.payload.lowerBound))
    }

    /// Returns nil for a key that is only bytes, and throws only what the supplier throws.
    package func identity(of key: RawSpan, in record: borrowing Record) throws -> [UInt8]? {
        guard key[at: 0] == 0 || record.headerCount > 0 else {
            return try identity(of: key, .plain)
        }
        return try identity(of: key, reader.read(key, of: record))
    }

    /// Returns a key's identity, given the value of the header that names the schema; nil for a key that is only bytes.
    package func identity(of key: [UInt8], header: [UInt8]? = nil) throws -> [UInt8]? {
        let bytes = unsafe key.span.bytes
        guard let header else { return try identity(of: bytes, reader.read(bytes, header: nil)) }
        return try identity(of: bytes, reader.read(bytes, header: unsafe header.span.bytes))
    }

    private func identity(of key: RawSpan, _ outcome: FieldReader.Outcome) throws -> [UInt8]? {
        form = .bytes
        isExact = false
        bytes.removeAll(keepingCapacity: true)
        guard case .decoded = outcome, let route = reader.router.route, let frame = route.frame
        else {
            try connect.find(key, header: nil)
            converter = connect.route?.converter
            guard KeyIdentity.append(json: key, to: &bytes) else { return nil }
            jsonForm.become(like: key)
            form = jsonForm
            return bytes
        }
        if route.identity == nil {
            let lineage = try supplier.lineage(of: frame.identifier, recordName: route.name)
            route.identity = .some(
                try? KeyIdentity(route.schema, message: frame.message, lineage: lineage))
            route.converter = KeyConverter(route.schema, message: frame.message, lineage: lineage)
        }
        converter = route.converter
        guard case let identity?? = route.identity else { return nil }
        let payload: RawSpan = key.extracting(reader.router.payload)
        bytes += identity.typeName.utf8
        bytes.append(0)
        do { try identity.append(payload, to: &bytes) } catch { return nil }
        let isInHeader: Bool = reader.router.payload.lowerBound == 0
        if route.isJSON {
            jsonForm.become(like: payload, frame: route.bytes, isInHeader: isInHeader)
        }
        form = route.isJSON ? jsonForm : KeyForm(frame: route.bytes, isInHeader: isInHeader)
        isExact =
            identity.isExact && !isInHeader && converter?.converts != true
            && !KeyIdentity.mayBePadded(payload)
        return bytes
    }
}
