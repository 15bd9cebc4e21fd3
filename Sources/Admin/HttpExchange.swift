package import ClusterBroker
import Syscalls

/// A request from its head to its answer; it belongs to the thread of its server.
package final class HttpExchange {
    private enum Course {
        case routed(HttpRoute)
        /// The rest of the body is read and dropped, so that the client gets to read the answer.
        case refused(HttpAnswer)
    }

    private var course: Course
    private var request: RouteRequest

    init(_ route: HttpRoute, _ request: RouteRequest) {
        course = .routed(route)
        self.request = request
    }

    init(_ refusal: HttpAnswer) {
        course = .refused(refusal)
        request = RouteRequest()
    }

    /// Takes the next piece of the body; memory grows with what arrives, not with what is announced.
    package func receive(_ piece: some Collection<UInt8>) {
        guard case .routed(let route) = course, let limit = route.largestBody else { return }
        guard piece.count <= limit - request.body.count else {
            course = .refused(HttpAnswer(413, "the body has more than \(limit) bytes"))
            request.body = []
            return
        }
        request.body += piece
    }

    /// Answers, after the last piece of the body.
    package func answer() -> HttpAnswer {
        switch course {
        case .routed(let route):
            let given = Lock(HttpAnswer(503, "no answer yet"))
            route.answer(request, HttpReply { answer in given.withLock { $0 = answer } })
            return given.withLock { $0 }
        case .refused(let answer): return answer
        }
    }
}
