internal import ClusterBroker
internal import ClusterMetadata
internal import EventLoop
internal import KafkaGateway
internal import Syscalls

/// Handles the events from other threads, before the sockets are served.
extension GatewayLoop {
    func readEvents() {
        let hasNewStance: Bool = context.beginTurn(at: events.now, .now())
        if hasNewStance { waits.wakeAll() }
        inbox.events.drain(read)
        for event in inbox.arrivals.drain() {
            switch event {
            case .connection(let client): open(client)
            case .shed(let network, let hops): shed(network, hops: hops)
            case .stalled(let search): join(search)
            case .report(let reports): addReport(to: reports)
            case .survey(let survey): take(survey)
            case .probe: answerProbe()
            }
        }
        askWoken()
        guard hasNewStance else { return }
        for connection in connections.values where connection.isHeld { connection.proceed() }
    }

    private func read(_ event: LoopEvent) {
        switch event {
        case .advanced(let object): waits.wake(object)
        case .image(let image):
            let atStart = context.isServing ? nil : context.configuration
            if context.take(image) {
                takeSettings()
                if let atStart { closeConnections(securedBy: atStart) }
            }
            followMemory()
            waits.wake(ObjectIdentifier(context.imageWatch))
        case .stop: stop()
        }
    }

    private func take(_ survey: ClientSurvey) {
        context.begin(survey)
        events.schedule(at: events.now.advanced(byMilliseconds: survey.sampleMs)) {
            [unowned self] in
            self.context.end(survey, of: self.infos, loops: self.shared.inboxes.count)
        }
    }

    /// A shorter wait may still end by itself.
    private static let maxCutOffWaitMs: Int64 = 500

    /// Closes the connections that wait at a node which cannot learn who has taken over from it.
    ///
    /// No error would be true for every request, and clients treat a closed connection like a broker that has crashed.
    private func answerProbe() {
        inbox.clients.answerProbe()
        guard context.broker.disks.isCutOff else { return }
        for connection in connections.values {
            guard let wait = connection.waits.first, table.waitsForCluster(wait.api),
                events.now.milliseconds(since: wait.begun) >= Self.maxCutOffWaitMs
            else { continue }
            connection.close(because: .cutOff)
        }
    }

    /// Applies the connection limits and security settings that have changed at run time.
    ///
    /// Only the accepting loop does this, on behalf of all loops.
    func takeSettings() {
        guard index == 0 else { return }
        let limits = ConnectionLimits(
            context.configuration, openFiles: Machine.raiseOpenFiles(), memory: Machine.memory)
        shared.connections.limit(to: limits)
        rate = CreationRate(limits.creationRate, now: events.now)
        context.takeSecuritySettings()
    }

    /// Tries to complete the requests that were woken, and then lets each of their connections send its replies.
    private func askWoken() {
        let woken = waits.takeWoken()
        guard !woken.isEmpty else { return }
        for key in woken {
            connections[key.connection]?.finish(key.ticket)
        }
        var last: ChannelToken?
        for key in woken where key.connection != last {
            last = key.connection
            connections[key.connection]?.proceed()
        }
    }
}
