package import SchemaCore

/// A .proto file with its imports, from its text or from a `FileDescriptorProto` in Base64.
///
/// The position of a message counts the messages that the given form spells out: a descriptor has
/// the entries of maps among them, and a `map<…>` has none. Confluent's Java clients count so.
package struct ProtobufSchema: Schema {
    private let file: ProtoFile
    package let types: TypeTable
    /// The messages at which positions start.
    private let messages: [Int]

    package init(parsing text: String, references: [SchemaSource]) throws(SchemaError) {
        try SchemaLimits.checkCount(of: references)
        var linker = Linker(references: references)
        (file, messages) = try linker.link(text)
        types = linker.types
    }

    package var canonicalText: String { ProtoPrinter.text(of: file, normalized: false) }
    package var normalizedText: String { ProtoPrinter.text(of: file, normalized: true) }
    package var outerFieldNames: [String] { file.root.messages.flatMap(\.fields).map(\.name) }

    package func identity(normalized: Bool) -> String {
        var file = file
        file.root = file.root.inCommonOrder(normalized: normalized)
        return ProtoPrinter.text(of: file, normalized: normalized)
    }

    /// Whether a client that sends this schema names the right messages in another of the same identity.
    ///
    /// A client that spells out the entries of maps also counts them in the positions that it writes.
    package func keepsPositions(in other: Self) -> Bool {
        file.root.keepsPositions(in: other.file.root)
    }

    /// Whether it was given as a descriptor, whose messages have no place in a text.
    package var isDescriptor: Bool { file.root.messages.allSatisfy { $0.location == nil } }

    /// The canonical text without what Karapace loses when it stores a descriptor.
    package var textKeptByKarapace: String {
        ProtoPrinter.text(of: file.keptByKarapace, normalized: false)
    }

    /// The bytes of the file's `FileDescriptorProto`.
    package var serializedDescriptor: [UInt8] { DescriptorWriter.bytes(of: file) }

    /// Why this schema cannot replace `writer`, by the rules of Confluent; at most a hundred changes.
    package func incompatibilities(reading writer: Self) throws(SchemaError) -> [String] {
        var comparison = ProtobufComparison(writer: writer.types, reader: types)
        let reasons = try comparison.incompatibilities(old: writer.messages, new: messages)
        guard file.package != writer.file.package else { return reasons }
        return ["the package changed from \"\(writer.file.package)\" to \"\(file.package)\""]
            + reasons
    }

    /// The codec of the message at a position; an empty one is that of the first message.
    package func codec(message position: [Int]) throws(SchemaError) -> any Codec {
        types.codec(message: try message(at: position))
    }

    /// The full name of the message at a position.
    package func recordName(message position: [Int]) throws(SchemaError) -> String? {
        types.messages[try message(at: position)].fullName
    }

    /// The index in `types` of the message at a position; an empty one is that of the first message.
    package func message(at position: [Int]) throws(SchemaError) -> Int {
        var level = messages
        var message = 0
        for index in position.isEmpty ? [0] : position {
            // Other clients count the entries of maps too, as a position past the last message shows.
            let written = spelledOut(level)
            let counted = index < written.count ? written : level
            guard counted.indices.contains(index), !types.messages[counted[index]].isImplied else {
                throw SchemaError(
                    "the schema has no message at the position \(position.prefix(20))")
            }
            message = counted[index]
            level = types.messages[message].nested
        }
        return message
    }

    /// Returns the position of the message with this full name, or with this suffix if only one message has it.
    ///
    /// A name that omits only the package takes precedence over other suffixes.
    package func position(ofMessage name: String) -> [Int]? {
        var pending = spelledOut(messages).enumerated().map { (position: [$0], message: $1) }
        var local: [Int]? = nil
        var ends: [[Int]] = []
        while let (position, index) = pending.popLast() {
            let message = types.messages[index]
            if name == message.fullName || name == "." + message.fullName { return position }
            if name == message.localName { local = position }
            if message.fullName.hasSuffix("." + name) { ends.append(position) }
            pending += spelledOut(message.nested).enumerated().map { (position + [$0], $1) }
        }
        return local ?? (ends.count == 1 ? ends[0] : nil)
    }

    private func spelledOut(_ messages: [Int]) -> [Int] {
        messages.filter { !types.messages[$0].isImplied }
    }
}
