extension Array {
    /// The element of an array with one element; otherwise nil.
    package var only: Element? { count == 1 ? self[0] : nil }
}
