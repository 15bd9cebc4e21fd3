package import ClusterMetadata
package import EventLoop

/// An event loop's request to be woken when a replica advances.
package struct LoopWatch: Hashable, Sendable {
    /// Who is told.
    enum Receiver: Hashable {
        case loop(Mailbox<LoopEvent>)
        case listener(ReplicaListener)
    }

    let receiver: Receiver
    /// What the loop is told of; nil for the replica itself.
    let object: ObjectIdentifier?

    init(_ mailbox: Mailbox<LoopEvent>) {
        receiver = .loop(mailbox)
        object = nil
    }

    init(_ listener: ReplicaListener) {
        receiver = .listener(listener)
        object = nil
    }

    /// Makes a watch for several replicas, each of which wakes the loop with the identity of `object`.
    package init(_ mailbox: Mailbox<LoopEvent>, of object: AnyObject) {
        receiver = .loop(mailbox)
        self.object = ObjectIdentifier(object)
    }
}

/// The watches of a replica, each at most once; they keep their memory when they fire, since most come again.
struct LoopWatches {
    private var all: [LoopWatch] = []
    /// The watches behind the first so many have fired.
    private var count: Int = 0

    var isEmpty: Bool { count == 0 }

    mutating func insert(_ watch: LoopWatch) {
        let place: Int = all.firstIndex(of: watch) ?? all.count
        guard place >= count else { return }
        if place == all.count { all.append(watch) }
        if place > count { all.swapAt(place, count) }
        count += 1
    }

    /// Removes and returns the watches.
    mutating func take() -> [LoopWatch] {
        guard count > 0 else { return [] }
        if all.count > count { all.removeLast(all.count - count) }
        count = 0
        return all
    }
}

extension [LoopWatch] {
    /// Both lists as one; unlike `+`, it allocates nothing if either is empty.
    func and(_ others: [LoopWatch]) -> [LoopWatch] {
        isEmpty ? others : others.isEmpty ? self : self + others
    }
}
