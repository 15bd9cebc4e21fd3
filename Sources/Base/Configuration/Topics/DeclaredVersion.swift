/// The value of `strom.table.schema`: the version of its value subject that a table's last CREATE or ALTER has registered.
package struct DeclaredVersion: Sendable, Equatable {
    /// It counts the statements; the controller takes only the next one from a broker, so none overwrites another.
    package let revision: Int64
    /// The version's GUID, which names the same schema in the registry of a mirror or of a restored cluster.
    package let guid: String

    /// Creates the one that follows `old`.
    package init(guid: String, after old: DeclaredVersion?) {
        revision = (old?.revision ?? 0) + 1
        self.guid = guid
    }

    /// Reads what ``text`` gives.
    package init?(_ text: String) {
        let halves: [Substring] = text.split(separator: ",")
        guard halves.count == 2, let revision = Int64(halves[0]), 1..<Int64.max ~= revision else {
            return nil
        }
        self.revision = revision
        guid = String(halves[1])
    }

    package var text: String { "\(revision),\(guid)" }
}
