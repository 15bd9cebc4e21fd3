internal import EventLoop
internal import KafkaGateway

/// Names a request that waits: its connection and its place there, never the connection itself.
struct WaitKey: Hashable {
    let connection: ChannelToken
    let ticket: ReplyQueue<Reply>.Ticket
}

/// Who on a loop waits for what (Kafka's purgatory).
///
/// A replica holds one watch for the whole loop; which of the loop's requests it concerns stands
/// here. Requests are gathered while events are read and asked once after all of them, however
/// many of their partitions have moved.
///
/// The requests that wait for one object form a line, oldest first. Entering one, taking it out and waking
/// it cost the same however many others wait.
struct LoopWaits: ~Copyable {
    private var lines: [ObjectIdentifier: Line] = [:]
    private var entries: [Entry] = []
    /// The entries that nobody has.
    private var free: [Int32] = []
    /// So many watches may stay with an entry that nobody has: nearly every request has fewer.
    private static let mostKeptWatches = 8
    private var woken: [WaitKey] = []

    /// Names the entry of a request that waits.
    struct Token {
        fileprivate let entry: Int32
    }

    /// Whether nobody waits.
    var isEmpty: Bool { lines.isEmpty }

    /// Enters a request under all that it watches.
    mutating func add(_ key: WaitKey, watching watched: [ObjectIdentifier]) -> Token {
        let entry = free.popLast() ?? Int32(entries.count)
        if entry == entries.count { entries.append(Entry()) }
        entries[Int(entry)].key = key
        entries[Int(entry)].watches.append(
            contentsOf: repeatElement(Watch(), count: watched.count))
        for (place, object) in watched.enumerated() {
            append(Place(entry: entry, watch: Int32(place)), to: object)
        }
        return Token(entry: entry)
    }

    /// Takes a request out again, which was entered with these objects.
    mutating func remove(_ token: Token, watching watched: [ObjectIdentifier]) {
        for (place, object) in watched.enumerated() {
            unlink(Place(entry: token.entry, watch: Int32(place)), from: object)
        }
        entries[Int(token.entry)].clear(keeping: Self.mostKeptWatches)
        free.append(token.entry)
    }

    /// Notes that an object has moved.
    mutating func wake(_ object: ObjectIdentifier) {
        var next = lines[object]?.first
        while let place = next {
            note(place)
            next = self[place].next
        }
    }

    /// Takes the requests that are to be asked, in the order in which they were woken.
    mutating func takeWoken() -> [WaitKey] {
        guard !woken.isEmpty else { return [] }
        defer { woken.removeAll(keepingCapacity: woken.capacity <= 1024) }
        return woken
    }

    /// Says which of the objects that a request watches have moved since this was last asked: their places
    /// in the list with which it was entered.
    mutating func takeMoved(by token: Token, _ body: (Int) -> Void) {
        var next = entries[Int(token.entry)].firstMoved
        entries[Int(token.entry)].firstMoved = nil
        while let place = next {
            next = entries[Int(token.entry)].watches[Int(place)].nextMoved
            entries[Int(token.entry)].watches[Int(place)].hasMoved = false
            body(Int(place))
        }
    }
}

// MARK: - Lines

extension LoopWaits {
    /// The requests that wait for one object.
    private struct Line {
        var first: Place
        var last: Place
    }

    /// A request that waits.
    private struct Entry {
        /// Nil where nobody has the entry.
        var key: WaitKey?
        var watches: [Watch] = []
        /// The first of the watches whose objects have moved.
        var firstMoved: Int32?

        /// Forgets the request; the memory of a few watches stays for the next one.
        mutating func clear(keeping count: Int) {
            key = nil
            firstMoved = nil
            watches.removeAll(keepingCapacity: watches.capacity <= count)
        }
    }

    /// The place of a request in the line of one object.
    private struct Watch {
        var previous: Place?
        var next: Place?
        var hasMoved = false
        /// The next watch of the same request whose object has moved.
        var nextMoved: Int32?
    }

    /// Names a watch.
    private struct Place {
        let entry: Int32
        let watch: Int32
    }

    private subscript(place: Place) -> Watch {
        get { entries[Int(place.entry)].watches[Int(place.watch)] }
        _modify { yield &entries[Int(place.entry)].watches[Int(place.watch)] }
    }

    private mutating func append(_ place: Place, to object: ObjectIdentifier) {
        guard let last = lines[object]?.last else {
            lines[object] = Line(first: place, last: place)
            return
        }
        self[last].next = place
        self[place].previous = last
        lines[object]?.last = place
    }

    private mutating func unlink(_ place: Place, from object: ObjectIdentifier) {
        let (previous, next) = (self[place].previous, self[place].next)
        if let previous { self[previous].next = next }
        if let next { self[next].previous = previous }
        switch (previous, next) {
        case (nil, nil): lines[object] = nil
        case (nil, let next?): lines[object]?.first = next
        case (let previous?, nil): lines[object]?.last = previous
        case (_?, _?): break
        }
    }

    /// Notes that the object of a watch has moved, and that its request is to be asked.
    private mutating func note(_ place: Place) {
        let entry = Int(place.entry)
        guard !self[place].hasMoved, let key = entries[entry].key else { return }
        if entries[entry].firstMoved == nil { woken.append(key) }
        self[place].hasMoved = true
        self[place].nextMoved = entries[entry].firstMoved
        entries[entry].firstMoved = place.watch
    }
}
