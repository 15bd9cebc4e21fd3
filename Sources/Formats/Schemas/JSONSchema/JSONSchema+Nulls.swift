package import Encoding

extension JSONSchema {
    /// Leaves out the null members of objects, as a row's missing values, unless the schema requires them.
    ///
    /// A null stays where it is data: in a map, in a value without a single form, and in a member that an open object does not name.
    package func withoutNulls(_ value: JSON, at place: [Int] = [0]) -> JSON {
        guard value.members != nil || value.items != nil else { return value }
        let form: ValueForm = ValueForm(at: place, in: self)
        switch (form.kind, value) {
        case (.array(let inner), .array(let items)):
            return .array(items.map { withoutNulls($0, at: inner) })
        case (.map(let inner), .object(let members)):
            return .object(members.map { ($0, withoutNulls($1, at: inner)) })
        case (.object(let named, let isOpen), .object(let members)):
            let places: [Name: [Int]] = Dictionary(named.map { (Name($0.name), $0.place) }) {
                first, _ in first
            }
            return .object(
                members.compactMap { name, member in
                    guard let inner = places[Name(name)] else {
                        return isOpen || member != .null ? (name, member) : nil
                    }
                    return member != .null || form.required.contains(Name(name))
                        ? (name, withoutNulls(member, at: inner)) : nil
                })
        default: return value
        }
    }
}
