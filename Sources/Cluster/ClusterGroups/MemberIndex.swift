/// Where the members of a group stand in its list, by their ids.
///
/// A heartbeat finds its member at the same cost in a small group and in a large one.
struct MemberIndex: Sendable {
    private var places: [String: Int] = [:]

    subscript(id: String) -> Int? { places[id] }

    /// Follows the list after members were added to its end or taken out.
    mutating func follow(count: Int, id: (Int) -> String) {
        guard count != places.count else { return }
        if count == places.count + 1 {
            places[id(count - 1)] = count - 1
        }
        guard count != places.count else { return }
        places.removeAll(keepingCapacity: true)
        for place in 0..<count { places[id(place)] = place }
    }

    /// Notes that a member has another id now.
    mutating func rename(_ old: String, to id: String) {
        places[id] = places.removeValue(forKey: old)
    }
}
