package import KafkaMessages

/// A request that has been sent; its connection can do nothing else until the answer is taken.
package struct PostedRequest<Request: RequestMessage> {
    let request: Request
    let connection: BrokerConnection
    let version: Int16

    /// Becomes readable when the answer begins, or the connection ends.
    package var descriptor: CInt { connection.descriptor }
}

/// Requests whose sender does something else while the broker works; none of them is repeated.
extension KafkaClient {
    /// Sends a request without waiting for its answer.
    package func post<Request: RequestMessage>(_ request: Request, to connection: BrokerConnection)
        throws(ClientError) -> PostedRequest<Request>
    {
        try using(connection) { broker throws(ClientError) in
            PostedRequest(
                request: request, connection: broker,
                version: try broker.post(request, atMost: .max))
        }
    }

    /// Waits for the answer to such a request.
    package func answer<Request: RequestMessage>(to posted: PostedRequest<Request>)
        throws(ClientError) -> Request.Response
    {
        try using(posted.connection) { broker throws(ClientError) in
            try broker.receive(Request.self, version: posted.version).response
        }
    }
}
