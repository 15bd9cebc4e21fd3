extension Message {
    /// The message without the orders that Confluent's printer does not keep.
    ///
    /// That printer writes fields, oneofs, groups and nested messages in sections, so it loses where a
    /// map or a group stood among the nested messages. When it normalizes, it also sorts groups, and
    /// all values of an enum.
    func inCommonOrder(normalized: Bool) -> Message {
        var message = self
        var groups = fields.filter { $0.type == .group }
        if normalized {
            groups.sort { $0.number < $1.number }
            for index in enums.indices {
                message.enums[index].values.sort { ($0.number, $0.name) < ($1.number, $1.name) }
            }
        }
        groups = groups.filter { $0.oneof != nil } + groups.filter { $0.oneof == nil }
        message.fields = fields.filter { $0.type != .group } + groups
        var ranks: [Int?: Int] = [:]
        for (rank, group) in groups.enumerated() { ranks[group.typeName?.index] = rank }
        func rank(_ nested: Message) -> Int {
            nested.isMapEntry ? .max : ranks[nested.index] ?? groups.count
        }
        message.messages = messages.sorted { rank($0) < rank($1) }
            .map { $0.inCommonOrder(normalized: normalized) }
        return message
    }

    /// Whether each nested message has the same position in `other`, as the sender of this one counts.
    ///
    /// A descriptor, whose messages have no place, counts all of them. A text counts no groups, and tells
    /// nothing about positions unless it spells out an entry.
    func keepsPositions(in other: Message) -> Bool {
        let isDescriptor = messages.allSatisfy { $0.location == nil }
        let groups = Set(fields.filter { $0.type == .group }.map(\.typeName?.full))
        func isCounted(_ nested: Message) -> Bool {
            !nested.isImplied && (isDescriptor || !groups.contains(nested.fullName))
        }
        let declared = other.messages.filter(isCounted)
        let positions = Dictionary(zip(declared.map(\.name), 0...)) { first, _ in first }
        let own = messages.filter(isCounted)
        let isBinding = isDescriptor || own.contains(where: \.isMapEntry)
        return own.enumerated().allSatisfy { position, nested in
            guard !nested.isMapEntry else { return true }
            guard let found = positions[nested.name] else { return false }
            return (found == position || !isBinding)
                && nested.keepsPositions(in: declared[found])
        }
    }
}
