internal import EventLoop
internal import KafkaGateway
internal import Syscalls
internal import Telemetry
internal import TLS

/// Closing: the broker serves all that a client sent before it closed, such as a LeaveGroup after a waiting request.
///
/// A client that only shuts down its sending side still reads its answers. A client that has gone looks the same
/// until the broker sends something. So polls are answered at once, and other requests wait for a few seconds more.
extension ClientConnection {
    /// How long requests wait after their client has ended.
    static let timeoutMs: Int64 = 5000

    /// Records whether epoll reports that the client has closed the connection.
    func noteEnd(_ readiness: Readiness) {
        // An array literal of both flags would allocate on the heap for each request.
        if readiness.contains(.hangup) || readiness.contains(.failure) {
            cutOff()
        } else if readiness.contains(.peerClosed) {
            noteEnd()
        }
    }

    /// The client sends no more.
    private func noteEnd() {
        if endedAt == nil { endedAt = loop.events.now }
        info.hasEnded = true
        endWaits()
    }

    /// The client has gone: answers are dropped from now on.
    func cutOff() {
        guard !isCutOff else { return }
        isCutOff = true
        outgoing = Outgoing()
        loop.memory.enter(-outgoingCharged, in: .replies)
        outgoingCharged = 0
        noteEnd()
    }

    /// Detects the end of the client's input while reading is paused.
    ///
    /// A client that has gone and left no unread bytes must not keep its connection slot.
    func checkForEnd() {
        guard endedAt != nil, !isClosed, !isReadToEnd, !mayRead,
            !(session?.holdsMore ?? false), client.socket.isReadToEnd
        else { return }
        endReading()
    }

    /// Everything that the client sent has been read.
    ///
    /// A request of which a part is missing stays incomplete.
    func endReading() {
        isReadToEnd = true
        if !isHeld {
            endLargeFrame()
            if let buffer = input.take() { loop.pool.give(buffer) }
            charge(0)
        }
        noteEnd()
    }

    /// Answers the requests that need not wait any longer, since their client has ended.
    func endWaits() {
        guard let endedAt, !waits.isEmpty else { return }
        let end = endedAt.advanced(byMilliseconds: Self.timeoutMs)
        let isOver = isCutOff || loop.events.now >= end
        answerNow { $0.canEndEarly || isOver && !$0.isAwaitedAtStop }
        takeReplies()
        guard !isOver, !waits.isEmpty, closeTimer == nil else { return }
        closeTimer = loop.events.schedule(at: end) { [weak self] in
            guard let self, !self.isClosed else { return }
            self.endWaits()
            self.proceed()
        }
    }

    /// Completes the chosen waiting requests at once with what is available, so that later ones can begin.
    func answerNow(where isChosen: (any Waiting) -> Bool) {
        loop.context.endsWaits = true
        defer { loop.context.endsWaits = false }
        for wait in waits where isChosen(wait.waiting) {
            finish(wait.ticket)
        }
    }

    /// Stops beginning requests, and completes the waiting ones except those that wait for the disk.
    ///
    /// - Parameter isLast: whether those are completed too, with what is available.
    func stop(isLast: Bool) {
        end = end ?? .stop
        answerNow { isLast || !$0.isAwaitedAtStop }
        proceed()
    }

    /// Whether the connection serves no more, and has handed all that it owed to the socket.
    var isSpent: Bool {
        (isStopping || isReadToEnd && !isHeld) && waits.isEmpty && replies.isEmpty
            && outgoing.isEmpty
    }

    /// Closes a connection that is spent.
    func closeIfSpent() {
        guard isSpent, !isClosed, isCutOff || !(session?.mustWaitToEnd ?? false) else { return }
        if isStopping {
            session?.end()
            client.socket.shutdownWriting()
        }
        close(because: end)
    }

    /// Ends the connection: waiting requests are dropped without a response.
    ///
    /// The reason is nil if the client has ended it.
    func close(because reason: ConnectionEnd?, detail: String? = nil) {
        guard let token else { return }
        self.token = nil
        if !isCutOff { session?.end() }
        for wait in waits {
            forget(wait)
            wait.waiting.abandon()
        }
        waits = []
        removeSpareEntry()
        for timer in [muteTimer, closeTimer, handshakeTimer, loginTimer] {
            if let timer { loop.events.cancel(timer) }
        }
        endLargeFrame()
        loop.memory.enter(-charged, in: .requests)
        loop.memory.enter(-outgoingCharged, in: .replies)
        charged = 0
        outgoingCharged = 0
        if let buffer = input.take() { loop.pool.give(buffer) }
        loop.events.remove(token, descriptor: client.socket.descriptor.rawValue)
        loop.closed(self, token: token, because: reason, detail: detail)
    }
}
