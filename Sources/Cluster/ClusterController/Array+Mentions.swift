extension Array {
    /// Returns the first element for each key, in their order, and whether the key comes again.
    func firstMentions<Key: Hashable>(by key: (Element) -> Key) -> [(Element, isRepeated: Bool)] {
        var counts: [Key: Int] = reduce(into: [:]) { $0[key($1), default: 0] += 1 }
        return compactMap { element in
            counts.removeValue(forKey: key(element)).map { (element, $0 > 1) }
        }
    }
}
