/// Why a payload or a JSON value does not fit its schema.
@usableFromInline package struct DataError: Error, Equatable, CustomStringConvertible {
    /// The way from the whole value to the part that does not fit, such as `items[2].price`; empty for the whole.
    package private(set) var field = ""
    package let reason: String

    package init(_ reason: String) {
        self.reason = reason
    }

    /// Returns the error with the name of an enclosing field prepended to its path.
    package func inside(field name: String) -> DataError {
        behind(name)
    }

    /// Returns the error with the index of an enclosing item prepended to its path.
    package func inside(item index: Int) -> DataError {
        behind("[\(index)]")
    }

    @usableFromInline package var description: String {
        field.isEmpty ? reason : "field \(field): \(reason)"
    }

    private func behind(_ step: String) -> DataError {
        var outer = self
        outer.field = field.isEmpty || field.hasPrefix("[") ? step + field : "\(step).\(field)"
        return outer
    }
}
