/// The value of `cordoned.log.dirs`: the data directories that get no new replicas (KIP-1066).
package struct CordonedPaths: Sendable, Equatable {
    package static let setting: String = "cordoned.log.dirs"
    /// The entry that stands for all directories.
    private static let wildcard: String = "*"

    private let entries: [String]

    /// Nil cordons nothing.
    package init(_ value: String?) { entries = listItems(value ?? "") }

    package var isEmpty: Bool { entries.isEmpty }

    /// Whether the directory with this path, as `log.dirs` has it, is cordoned.
    package func contains(_ path: String) -> Bool {
        entries.contains(Self.wildcard) || entries.contains(path)
    }

    /// Whether it has no entry that `other` lacks.
    package func isSubset(of other: CordonedPaths) -> Bool {
        entries.allSatisfy(other.entries.contains)
    }

    /// Refuses entries that name none of the broker's `directories`, except those that it has had `before`.
    package func check(
        among directories: [String], before: CordonedPaths = CordonedPaths(nil)
    ) throws(SettingError) {
        let known: [String] =
            entries == [Self.wildcard]
            ? entries : directories + before.entries.filter { $0 != Self.wildcard }
        guard let unknown = entries.first(where: { !known.contains($0) }) else { return }
        throw .badValue(
            Self.setting, value: unknown,
            allowed: "* alone, or entries of log.dirs (\(directories.joined(separator: ", ")))")
    }
}
