extension Array {
    /// The elements in groups of up to 1000, one for each request, so that none occupies a broker's event loop for
    /// long.
    package var batches: [[Element]] {
        stride(from: 0, to: count, by: 1000).map { Array(self[$0...].prefix(1000)) }
    }
}
