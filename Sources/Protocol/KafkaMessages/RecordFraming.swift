package import Bytes

// The framing of messages in the records of internal topics.

/// The type and version that precede the fields of a record in the metadata log.
package struct MetadataRecordHead: Hashable, Sendable {
    /// The ``TypedMessage/recordType`` of the message that follows.
    package let type: Int16

    /// The version of the message that follows.
    package let version: Int16

    /// Reads the head of a record's value.
    package init(from reader: inout ByteReader) throws(MalformedMessage) {
        let frameVersion = reader.readUnsignedVarint()
        let type = Int16(exactly: reader.readUnsignedVarint())
        let version = Int16(exactly: reader.readUnsignedVarint())
        guard !reader.failed, frameVersion == 1, let type, let version else {
            throw MalformedMessage()
        }
        self.type = type
        self.version = version
    }
}

extension ByteWriter {
    /// Writes the value of a record of the metadata log: frame version, type, version, fields.
    package mutating func writeMetadataRecord<Record: TypedMessage>(
        _ record: Record, version: Int16
    ) {
        writeUnsignedVarint(1)
        writeUnsignedVarint(UInt32(Record.recordType))
        writeUnsignedVarint(UInt32(version))
        record.encode(to: &self, version: version)
    }

    /// Writes the key of a coordinator's record (`__consumer_offsets`, `__transaction_state`,
    /// `__share_group_state`): its type, its fields.
    package mutating func writeCoordinatorKey<Key: TypedMessage>(_ key: Key) {
        write(Key.recordType)
        key.encode(to: &self, version: 0)
    }

    /// Writes a message's version and then its fields.
    ///
    /// This is the format of a coordinator record's value, of a transaction marker's value, and of the subscriptions
    /// and assignments of the `consumer` protocol.
    package mutating func writeVersioned(_ message: some Message, version: Int16) {
        write(version)
        message.encode(to: &self, version: version)
    }
}

extension Message {
    /// Nil for bytes that are not a version and such a message.
    package init?(versioned bytes: [UInt8]) {
        let span: Span<UInt8> = bytes.span
        var reader: ByteReader = unsafe ByteReader(
            span.bytes, budget: ByteReader.budget(forFrameOf: bytes.count))
        try? self.init(versionedFrom: &reader)
    }

    /// Reads what ``ByteWriter/writeVersioned(_:version:)`` writes.
    ///
    /// An unknown newer version is read as the newest known one, as Kafka does in the consumer protocol.
    package init(versionedFrom reader: inout ByteReader) throws(MalformedMessage) {
        let version = reader.read(Int16.self)
        guard !reader.failed, version >= Self.versions.lowerBound else { throw MalformedMessage() }
        try self.init(from: &reader, version: min(version, Self.versions.upperBound))
    }
}
