/// Who makes a request, as access control names it: `User:alice`.
package struct Principal: Hashable, Sendable, CustomStringConvertible {
    /// The kind of the principal; Kafka knows only `User`.
    @ExactName package var type: String
    @ExactName package var name: String
    /// The groups that the identity provider has named at this login; principals that differ only in them are equal.
    package let groups: UserGroups

    /// The type by which an ACL names a group.
    package static let groupType: String = "Group"

    package init(type: String = "User", name: String, groups: UserGroups = UserGroups()) {
        _type = ExactName(type)
        _name = ExactName(name)
        self.groups = groups
    }

    /// Whether both are the same user.
    package static func == (one: Self, other: Self) -> Bool {
        one._type == other._type && one._name == other._name
    }

    /// Hashes what `==` compares.
    package func hash(into hasher: inout Hasher) {
        hasher.combine(_type)
        hasher.combine(_name)
    }

    /// The principal of a client that has not logged in.
    package static let anonymous = Principal(name: "ANONYMOUS")

    /// Reads `TYPE:NAME`; the name may contain colons.
    package init?(_ text: String) {
        let text = text.unicodeScalars
        guard let colon = text.firstIndex(of: ":"), colon != text.startIndex else { return nil }
        self.init(type: String(text[..<colon]), name: String(text[text.index(after: colon)...]))
    }

    package var description: String { "\(type):\(name)" }
}
