extension [Range<Int>] {
    /// A request takes as long as many bytes, so no object is read in more pieces.
    private static let maxDownloads: Int = 16

    /// Joins ascending ranges of an object across the smallest gaps between them.
    ///
    /// The gaps that it closes add two fifths to the bytes at most, unless the ranges would still be too many.
    func joinedForDownload() -> [Range<Int>] {
        let wanted: [Range<Int>] = filter { !$0.isEmpty }
        let gaps: [(size: Int, before: Int)] = wanted.indices.dropFirst().map {
            (wanted[$0].lowerBound - wanted[$0 - 1].upperBound, $0)
        }
        var allowance: Int = wanted.reduce(0) { $0 + $1.count } * 2 / 5
        var closed: Set<Int> = []
        for gap in gaps.sorted(by: <) {
            allowance -= gap.size
            guard allowance >= 0 || wanted.count - closed.count > Self.maxDownloads else { break }
            closed.insert(gap.before)
        }
        var joined: [Range<Int>] = []
        for (number, range) in wanted.enumerated() {
            let start: Int =
                closed.contains(number) ? joined.removeLast().lowerBound : range.lowerBound
            joined.append(start..<range.upperBound)
        }
        return joined
    }
}
