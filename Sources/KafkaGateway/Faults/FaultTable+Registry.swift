package import ClusterBroker
import Configuration
import Scheduling
import Syscalls

extension FaultTable {
    /// Returns the route of the schema registry with its faults, and any other route as it is.
    package func applied(to route: HttpRoute) -> HttpRoute {
        guard route.service == .registry else { return route }
        return HttpRoute(
            of: route.service, below: route.path, login: route.login,
            maxBodyBytes: route.maxBodyBytes ?? 0, refusal: route.refusal
        ) { [self] request, reply in
            choose(among: entries(of: nil)[...]) { [self] taken in
                switch taken?.fault.effect {
                case .status(let status):
                    if let taken { hit(taken.id) }
                    reply.send(route.refusal(status, "a test has made the registry fail"))
                case .hold(let limitMs):
                    let holding: HttpReply = HttpReply { [self] answer in
                        if let taken { hold(answer, from: reply, forMs: limitMs, by: taken.id) }
                    }
                    route.answer(request, holding)
                default: route.answer(request, reply)
                }
            }
        }
    }

    private func hold(
        _ answer: HttpAnswer, from reply: HttpReply, forMs limitMs: Int64?, by id: Int32
    ) {
        let hold: Hold = Hold { reply.send(answer) }
        guard hit(id, holding: hold) else { return hold.release() }
        guard let limitMs else { return }
        // Without a thread, the answer is held until the fault is cleared.
        try? ThreadGroup.startDetached(name: "strom-delay") { [self] in
            Thread.sleep(milliseconds: Int(clamping: limitMs))
            end(hold, of: id)
            hold.release()
        }
    }
}
