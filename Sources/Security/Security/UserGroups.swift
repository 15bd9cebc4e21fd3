/// The groups that an identity provider has named for a user at one login.
///
/// Some providers send all groups in one string, and no standard says what separates them. The string is therefore
/// kept as it came: a DENY matches any part of it, whereas an ALLOW matches only ``names``.
package struct UserGroups: Equatable, Sendable {
    /// The groups of which the user is certainly a member.
    package let names: [ExactName]
    /// The claim, if it was a string that may list several groups.
    private let text: ExactName?

    /// What providers put between and around the names in such a string.
    private static let separators: Set<UInt8> = Set(" \t\r\n,;|[]\"".utf8)
    /// Begins the item of ``encoded`` that has the string; an older node takes that item for a group that no ACL names.
    private static let textMark: Unicode.Scalar = "\0"

    /// Creates the groups from their names, and from the claim if that was one string.
    package init(_ names: [String] = [], in text: String? = nil) {
        self.names = names.map { ExactName($0) }
        let hasParts: Bool =
            text.map { names != [$0] || $0.utf8.contains(where: Self.separators.contains) } ?? false
        self.text = hasParts ? text.map { ExactName($0) } : nil
    }

    /// Reads what another node has sent.
    package init(encoded: [String]) {
        let marked: String? = encoded.first { $0.unicodeScalars.first == Self.textMark }
        self.init(
            encoded.filter { $0.unicodeScalars.first != Self.textMark },
            in: marked.map { String($0.unicodeScalars.dropFirst()) })
    }

    /// The form in which a node passes the groups on to another.
    package var encoded: [String] {
        names.map(\.wrappedValue) + (text.map { ["\(Self.textMark)\($0.wrappedValue)"] } ?? [])
    }

    /// Whether the provider has named no group.
    package var isEmpty: Bool { names.isEmpty && text == nil }

    /// Returns those of the groups that the string has, as a whole or between separators.
    package func parts(among groups: some Sequence<ExactName>) -> [ExactName] {
        guard let text else { return [] }
        let bytes: [UInt8] = Array(text.wrappedValue.utf8)
        let borders: [Int] = bytes.indices.filter { Self.separators.contains(bytes[$0]) }
        let ends: Set<Int> = Set(borders + [bytes.count])
        let starts: [Int] = [0] + borders.map { $0 + 1 }
        return groups.filter { group in
            let name: String.UTF8View = group.wrappedValue.utf8
            return starts.contains {
                bytes[$0...].starts(with: name) && ends.contains($0 + name.count)
            }
        }
    }
}
