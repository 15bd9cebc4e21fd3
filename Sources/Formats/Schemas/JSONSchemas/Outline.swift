import Encoding

/// A value in the text of a schema or of one of its references.
typealias Location = Int

/// The parent and the name of each location.
///
/// The full JSON pointer is built from them only for an error message.
struct Outline {
    private var entries: [(parent: Location?, step: String)] = []

    /// Adds a member or an item by its name or index, or a document by its name.
    mutating func add(_ step: String, to parent: Location?) {
        entries.append((parent, step))
    }

    func name(of location: Location) -> Name { Name(entries[location].step) }

    /// The locations from the document down to this one.
    func path(to location: Location) -> [Location] {
        sequence(first: location) { entries[$0].parent }.reversed()
    }

    /// Such as `#/properties/id`, or `address.json#/required` in a reference.
    func pointer(to location: Location) -> String {
        let steps = path(to: location).map { name(of: $0).printable }
        return steps.dropFirst().reduce(steps[0] + "#") { pointer, step in
            pointer + "/" + step.replacing("~", with: "~0").replacing("/", with: "~1")
        }
    }
}
