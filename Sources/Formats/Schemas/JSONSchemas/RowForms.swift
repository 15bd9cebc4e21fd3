package import Encoding

/// Fits the rows of a table to a JSON Schema, and remembers the form of each place that they have reached.
package final class RowForms {
    private struct Form {
        let kind: ValueForm.Kind
        /// The places of an object's named members.
        var places: [Name: [Int]] = [:]
        let required: Set<Name>
    }

    private let schema: JSONSchema
    private var forms: [[Int]: Form] = [:]

    package init(of schema: JSONSchema) { self.schema = schema }

    /// Leaves out the null members of objects, as a row's missing values, unless the schema requires them.
    ///
    /// A null stays where it is data: in a map, in a value without a single form, and in a member that an open object does not name.
    package func withoutNulls(_ value: JSON, at place: [Int] = [0]) -> JSON {
        guard value.members != nil || value.items != nil else { return value }
        let form: Form = form(at: place)
        switch (form.kind, value) {
        case (.array(let inner), .array(let items)):
            return .array(items.map { withoutNulls($0, at: inner) })
        case (.map(let inner), .object(let members)):
            return .object(members.map { ($0, withoutNulls($1, at: inner)) })
        case (.object(_, let isOpen), .object(let members)):
            return .object(
                members.compactMap { name, member in
                    guard let inner = form.places[Name(name)] else {
                        return isOpen || member != .null ? (name, member) : nil
                    }
                    return member != .null || form.required.contains(Name(name))
                        ? (name, withoutNulls(member, at: inner)) : nil
                })
        default: return value
        }
    }

    /// Whether the schema has a place for each member of a value, at any depth.
    package func declares(_ value: JSON, at place: [Int] = [0]) -> Bool {
        guard value.members != nil || value.items != nil else { return true }
        let form: Form = form(at: place)
        return switch (form.kind, value) {
        case (.array(let inner), .array(let items)): items.allSatisfy { declares($0, at: inner) }
        case (.map(let inner), .object(let members)): members.allSatisfy { declares($1, at: inner) }
        case (.object, .object(let members)):
            members.allSatisfy { name, member in
                form.places[Name(name)].map { declares(member, at: $0) } ?? false
            }
        default: false
        }
    }

    private func form(at place: [Int]) -> Form {
        if let known = forms[place] { return known }
        let derived: ValueForm = ValueForm(at: place, in: schema)
        var form: Form = Form(kind: derived.kind, required: Set(derived.required))
        if case .object(let members, _) = derived.kind {
            for member in members { form.places[Name(member.name)] = member.place }
        }
        forms[place] = form
        return form
    }
}
