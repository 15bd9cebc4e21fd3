package import ClusterMetadata
import Syscalls

/// Thrown while a pattern is matched against the topics on another thread.
package struct SearchInProgress: Error {}

/// What regular expressions match: each is matched once against each topic, for all groups.
///
/// A search takes up to the size of the expression times the length of all names, which can be minutes. So only a
/// search that is sure to be short runs on the caller's event loop. A longer one runs in the background, one at a time,
/// and the caller asks again. Results outlive changes of the topics, so a search ends however often those change.
package final class TopicMatches: Sendable {
    private let state = Lock(State())

    /// Starts work on another thread.
    package typealias Background = (@escaping @Sendable () -> Void) -> Void

    private struct Search {
        var found: Set<String> = []
        /// The names that were not matched yet.
        var rest: Set<String>

        func byteCount(of regex: String) -> Int {
            128 + regex.utf8.count + 32 * (found.count + rest.count)
        }

        func after(_ added: Set<String>, among names: Set<String>) -> Search {
            Search(found: found.intersection(names), rest: rest.intersection(names).union(added))
        }
    }

    private struct State {
        /// The ``MetadataImage/topicsVersion`` that the names are of.
        var version: Int64?
        var names: Set<String> = []
        var searches: [String: Search] = [:]
        /// About what they take.
        var byteCount: Int = 0
        var isSearchingInBackground: Bool = false

        mutating func follow(_ image: MetadataImage) {
            guard version != image.topicsVersion else { return }
            let latest: Set<String> = Set(image.topics.all.lazy.map(\.name))
            let added: Set<String> = latest.subtracting(names)
            let earlier: [String: Search] = searches
            self = State(
                version: image.topicsVersion, names: latest,
                isSearchingInBackground: isSearchingInBackground)
            for (regex, search) in earlier.sorted(by: { $0.key < $1.key })
            where byteCount < TopicMatches.maxBytes {
                store(search.after(added, among: latest), of: regex)
            }
        }

        mutating func store(_ search: Search, of regex: String) {
            if byteCount >= TopicMatches.maxBytes {
                searches = [:]
                byteCount = 0
            }
            byteCount += search.byteCount(of: regex)
            byteCount -= searches.updateValue(search, forKey: regex)?.byteCount(of: regex) ?? 0
        }
    }

    /// The limit on the memory of the cache, since clients choose the expressions.
    private static let maxBytes = 4 << 20
    /// Some 50 ms at worst; a pattern such as `orders-.*` stays below this with 10,000 topics.
    private static let maxStepsOfCaller: Int = 10_000_000

    /// Returns the topics whose whole name matches; nil if `regex` is not a valid regular expression.
    ///
    /// Internal topics are matched like any other, as in Kafka. The lock is free while the names are looked through.
    package func topics(
        matching regex: String, in image: MetadataImage, background: Background
    ) throws(SearchInProgress) -> Set<String>? {
        let (known, names): (Search?, Set<String>) = state.withLock { state in
            state.follow(image)
            return (state.searches[regex], state.names)
        }
        if let known, known.rest.isEmpty { return known.found }
        guard let expression = RegularExpression(regex) else { return nil }
        let search: Search = known ?? Search(rest: names)
        let steps: Int = expression.size * search.rest.reduce(0) { $0 + $1.utf8.count }
        guard steps > Self.maxStepsOfCaller else {
            return finish(search, of: regex, expression, among: names)
        }
        if !state.withLock({ exchange(&$0.isSearchingInBackground, with: true) }) {
            background { [self] in
                defer { state.withLock { $0.isSearchingInBackground = false } }
                guard let expression = RegularExpression(regex) else { return }
                _ = finish(search, of: regex, expression, among: names)
            }
        }
        throw SearchInProgress()
    }

    /// Matches the rest of `names`, and stores the result for the topics that exist by then.
    private func finish(
        _ search: Search, of regex: String, _ expression: borrowing RegularExpression,
        among names: Set<String>
    ) -> Set<String> {
        var done: Search = Search(found: search.found, rest: [])
        for name in search.rest where expression.matches(name) { done.found.insert(name) }
        state.withLock {
            $0.store(done.after($0.names.subtracting(names), among: $0.names), of: regex)
        }
        return done.found
    }
}
