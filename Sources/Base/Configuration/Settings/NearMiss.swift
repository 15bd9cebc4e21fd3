/// Returns the name that `name` is probably a misspelling of, or nil if none is close.
///
/// A name is close if at most a fifth of the bytes differ, or just one.
package func nearest(to name: String, among names: [String]) -> String? {
    let wanted = Array(name.utf8)
    // No setting has so long a name, and comparing a client's very long one would block the event loop.
    guard wanted.count <= 100 else { return nil }
    let limit = max(1, wanted.count / 5)
    // Whoever gave the value of `retention.hrs` to `retention.ms` would delete all records.
    let unit: Substring = name.split(separator: ".").last ?? ""
    let stem: Substring = name.dropLast(unit.count)
    let unsafeName: String = stem.hasSuffix("retention.") && unit != "ms" ? "\(stem)ms" : ""
    let ranked = names.filter { abs($0.utf8.count - wanted.count) <= limit && $0 != unsafeName }
        .map { ($0, distance(wanted, Array($0.utf8))) }.filter { $0.1 <= limit }
    return ranked.min { $0.1 < $1.1 }?.0
}

/// The fewest bytes to change, add or take away that turn one text into the other (Levenshtein).
private func distance(_ left: [UInt8], _ right: [UInt8]) -> Int {
    var row = Array(0...right.count)
    for (i, byte) in left.enumerated() {
        var diagonal = row[0]
        row[0] = i + 1
        for (j, other) in right.enumerated() {
            let changed = diagonal + (byte == other ? 0 : 1)
            diagonal = row[j + 1]
            row[j + 1] = min(changed, row[j] + 1, row[j + 1] + 1)
        }
    }
    return row[right.count]
}
