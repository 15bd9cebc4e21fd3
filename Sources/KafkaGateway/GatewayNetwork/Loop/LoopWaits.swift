internal import EventLoop
internal import KafkaGateway

/// Identifies a waiting request by its connection's token and its ticket, so that it does not keep the connection
/// alive.
struct WaitKey: Hashable {
    let connection: ChannelToken
    let ticket: ReplyQueue<Reply>.Ticket
}

/// The waiting requests of a loop, by the objects that they watch (Kafka's purgatory).
///
/// A replica has one watch for the whole loop, and this table finds the requests that the watch concerns. Woken
/// requests are collected while the loop reads its events. Each is then retried once, however many of its partitions
/// have advanced.
///
/// The requests that wait for one object form a list, oldest first. It is doubly linked, so adding, removing and waking
/// a request take constant time.
struct LoopWaits: ~Copyable {
    private var lists: [ObjectIdentifier: WaitList] = [:]
    private var entries: [Entry] = []
    /// The unused entries.
    private var free: [Int32] = []
    /// An unused entry keeps the capacity for this many watches, which is enough for nearly every request.
    private static let maxKeptWatches = 16
    private var woken: [WaitKey] = []
    /// What ``takeWoken()`` has returned last; the two arrays take turns, so that neither is allocated again.
    private var taken: [WaitKey] = []

    /// Names the entry of a request that waits.
    struct Token {
        fileprivate let entry: Int32
    }

    /// Whether nobody waits.
    var isEmpty: Bool { lists.isEmpty }

    /// Enters a request under all that it watches.
    mutating func add(_ key: WaitKey, watching watched: [ObjectIdentifier]) -> Token {
        let entry = free.popLast() ?? Int32(entries.count)
        if entry == entries.count { entries.append(Entry()) }
        entries[Int(entry)].key = key
        entries[Int(entry)].watches.append(
            contentsOf: repeatElement(Watch(), count: watched.count))
        for (watchID, object) in watched.enumerated() {
            append(WatchID(entry: entry, watch: Int32(watchID)), to: object)
        }
        return Token(entry: entry)
    }

    /// Takes a request out again, which was entered with these objects.
    mutating func remove(_ token: Token, watching watched: [ObjectIdentifier]) {
        for (watchID, object) in watched.enumerated() {
            unlink(WatchID(entry: token.entry, watch: Int32(watchID)), from: object)
        }
        entries[Int(token.entry)].clear(keeping: Self.maxKeptWatches)
        free.append(token.entry)
    }

    /// Gives an entry to another request that watches the same objects; without a key, it wakes nobody meanwhile.
    mutating func pass(_ token: Token, to key: WaitKey?) { entries[Int(token.entry)].key = key }

    /// Notes that an object has moved.
    mutating func wake(_ object: ObjectIdentifier) {
        var next = lists[object]?.first
        while let watchID = next {
            note(watchID)
            next = self[watchID].next
        }
    }

    /// Notes that every watched object has moved.
    mutating func wakeAll() {
        for object in Array(lists.keys) { wake(object) }
    }

    /// Takes the requests that are to be asked, in the order in which they were woken.
    mutating func takeWoken() -> [WaitKey] {
        guard !woken.isEmpty else { return [] }
        swap(&woken, &taken)
        woken.removeAll(keepingCapacity: woken.capacity <= 1024)
        return taken
    }

    /// Calls `body` for each watched object that has advanced since the last call, with its index in the request's
    /// list.
    mutating func takeMoved(by token: Token, _ body: (Int) -> Void) {
        var next = entries[Int(token.entry)].firstMoved
        entries[Int(token.entry)].firstMoved = nil
        while let watchID = next {
            next = entries[Int(token.entry)].watches[Int(watchID)].nextMoved
            entries[Int(token.entry)].watches[Int(watchID)].hasMoved = false
            body(Int(watchID))
        }
    }
}

// MARK: - Wait lists

extension LoopWaits {
    /// The requests that wait for one object.
    private struct WaitList {
        var first: WatchID
        var last: WatchID
    }

    /// A request that waits.
    private struct Entry {
        /// Nil if no request has the entry.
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

    /// A request's node in the list of one object.
    private struct Watch {
        var previous: WatchID?
        var next: WatchID?
        var hasMoved = false
        /// The next watch of the same request whose object has moved.
        var nextMoved: Int32?
    }

    /// Names a watch.
    private struct WatchID {
        let entry: Int32
        let watch: Int32
    }

    private subscript(watchID: WatchID) -> Watch {
        get { entries[Int(watchID.entry)].watches[Int(watchID.watch)] }
        _modify { yield &entries[Int(watchID.entry)].watches[Int(watchID.watch)] }
    }

    private mutating func append(_ watchID: WatchID, to object: ObjectIdentifier) {
        guard let index = lists.index(forKey: object) else {
            lists[object] = WaitList(first: watchID, last: watchID)
            return
        }
        let last = lists.values[index].last
        self[last].next = watchID
        self[watchID].previous = last
        lists.values[index].last = watchID
    }

    private mutating func unlink(_ watchID: WatchID, from object: ObjectIdentifier) {
        let previous = self[watchID].previous
        let next = self[watchID].next
        if let previous { self[previous].next = next }
        if let next { self[next].previous = previous }
        guard previous == nil || next == nil, let index = lists.index(forKey: object) else {
            return
        }
        switch (previous, next) {
        case (_, let next?): lists.values[index].first = next
        case (let previous?, nil): lists.values[index].last = previous
        case (nil, nil): lists.remove(at: index)
        }
    }

    /// Notes that the object of a watch has moved, and that its request is to be asked.
    private mutating func note(_ watchID: WatchID) {
        let entry = Int(watchID.entry)
        guard !self[watchID].hasMoved, let key = entries[entry].key else { return }
        if entries[entry].firstMoved == nil { woken.append(key) }
        self[watchID].hasMoved = true
        self[watchID].nextMoved = entries[entry].firstMoved
        entries[entry].firstMoved = watchID.watch
    }
}
