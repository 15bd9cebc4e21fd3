package import Encoding

extension JSON {
    /// Returns the object with a member replaced, appended, or for nil removed.
    package func setting(_ name: String, to value: JSON?) -> JSON {
        var all: [(String, JSON)] = members ?? []
        let position: Int = all.firstIndex { $0.0.utf8.elementsEqual(name.utf8) } ?? all.count
        all.replaceSubrange(
            position..<Swift.min(position + 1, all.count), with: value.map { [(name, $0)] } ?? [])
        return .object(all)
    }
}
